/**
 * All uses of the internals of Vert.x's core and of its gRPC modules. They can change in any
 * release of Vert.x, so an upgrade begins here. {@code VertxInternalsTest} keeps them in this
 * package.
 */
package io.quorate.proto.vertx;
