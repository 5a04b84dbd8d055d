/** Commands for whatever signs users' tokens: external issuers, and the cluster's own keys. */
package io.quorate.cli.issuer;
