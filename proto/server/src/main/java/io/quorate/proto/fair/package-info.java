/** Fair queueing between tenants. */
package io.quorate.proto.fair;
