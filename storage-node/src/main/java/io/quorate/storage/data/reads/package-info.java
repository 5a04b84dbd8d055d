/** Fair queueing and load shedding of a node's reads between tenants. */
package io.quorate.storage.data.reads;
