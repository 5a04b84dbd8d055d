/** Shares an event loop between tenants, and queues requests that have many operations. */
package io.quorate.gateway.fair;
