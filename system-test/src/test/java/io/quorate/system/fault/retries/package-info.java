/** Checks that late retries count once while two tenants write as fast as they can. */
@NullMarked
package io.quorate.system.fault.retries;

import org.jspecify.annotations.NullMarked;
