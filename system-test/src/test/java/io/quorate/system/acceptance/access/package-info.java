/**
 * Authentication, authorization, audit, quotas, and the isolation of tenants. A new route or gRPC
 * method needs a line in the resource {@code authorization.txt}.
 */
@NullMarked
package io.quorate.system.acceptance.access;

import org.jspecify.annotations.NullMarked;
