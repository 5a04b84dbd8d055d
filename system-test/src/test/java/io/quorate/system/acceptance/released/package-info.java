/** What earlier releases stored, and programs written against them, with today's build. */
@NullMarked
package io.quorate.system.acceptance.released;

import org.jspecify.annotations.NullMarked;
