/** Batching and retries of operations to groups' leaders. */
package io.quorate.gateway.batch;
