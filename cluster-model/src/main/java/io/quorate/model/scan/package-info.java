/** Scans of a key range over several groups, for gateways and storage nodes. */
package io.quorate.model.scan;
