/** The built-in roles, and the permissions that routes and methods require. */
@NullMarked
package io.quorate.proto.auth;

import org.jspecify.annotations.NullMarked;
