/** Leader discovery, for gateways and for clients that access storage nodes directly. */
package io.quorate.proto.routing;
