/** Validation and routing of lease requests, for gateways and storage nodes. */
package io.quorate.model.lease;
