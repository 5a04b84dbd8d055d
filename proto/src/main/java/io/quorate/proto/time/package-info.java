/** Human-readable durations, and periodic tasks. */
package io.quorate.proto.time;
