/** Tests of the scripts that build Quorate and that run its tests. */
@NullMarked
package io.quorate.system.scripts;

import org.jspecify.annotations.NullMarked;
