/** Tests that run the commands and the code that the manual shows. */
@NullMarked
package io.quorate.system.acceptance.manual;

import org.jspecify.annotations.NullMarked;
