/** Fair queueing between tenants. */
package io.quorate.runtime.fair;
