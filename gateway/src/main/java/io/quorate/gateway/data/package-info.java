/** Code shared by the HTTP routes and gRPC services for keys, leases, locks and watches. */
package io.quorate.gateway.data;
