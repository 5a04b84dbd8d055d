/** The differences of values, as people read them. */
package io.quorate.cli.diff;
