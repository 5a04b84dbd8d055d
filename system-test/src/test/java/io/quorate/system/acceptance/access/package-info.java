/** Who may do what, by every interface, and that tenants learn nothing of each other. */
@NullMarked
package io.quorate.system.acceptance.access;

import org.jspecify.annotations.NullMarked;
