/** Alerts, traces and membership changes, as an operator uses them. */
@NullMarked
package io.quorate.system.acceptance.operations;

import org.jspecify.annotations.NullMarked;
