/** Locks and elections through HTTP, gRPC, the Java client and the CLI. */
@NullMarked
package io.quorate.system.acceptance.lock;

import org.jspecify.annotations.NullMarked;
