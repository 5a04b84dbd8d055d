/** The admin UI in a real browser, against a running gateway. */
@NullMarked
package io.quorate.system.acceptance.ui;

import org.jspecify.annotations.NullMarked;
