/** Lists the recent changes of the keys with a prefix. */
@NullMarked
package io.quorate.gateway.changes;

import org.jspecify.annotations.NullMarked;
