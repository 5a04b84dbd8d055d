/** The targets and positions of watches, for gateways and storage nodes. */
package io.quorate.model.watch;
