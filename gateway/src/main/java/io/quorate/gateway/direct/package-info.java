/** Routing information for clients that access storage nodes directly. */
package io.quorate.gateway.direct;
