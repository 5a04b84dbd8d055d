/** Outbound queueing for streams that many threads write to. */
package io.quorate.storage.platform.stream;
