/** Keeps the gateway's routing table current by watching the catalog. */
package io.quorate.gateway.routing;
