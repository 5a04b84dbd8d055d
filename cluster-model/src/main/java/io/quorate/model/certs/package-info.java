/** Issuing certificates. Its users need Bouncy Castle, which gateways don't have. */
package io.quorate.model.certs;
