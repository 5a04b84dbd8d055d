/** Key ranges and sharding: pure functions that every client and server must agree on. */
package io.quorate.proto.key;
