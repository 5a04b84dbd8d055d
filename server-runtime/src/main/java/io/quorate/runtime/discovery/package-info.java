/**
 * Discovery of storage nodes by a list, by DNS and by Consul's catalog. Each is a {@code
 * NodeSource}, and {@code Discovery} keeps their last answers for a server.
 */
@NullMarked
package io.quorate.runtime.discovery;

import org.jspecify.annotations.NullMarked;
