/** The uses of the internals of Vert.x Web. The others are in {@code io.quorate.proto.vertx}. */
package io.quorate.gateway.vertx;
