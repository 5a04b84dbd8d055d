/** Shows what a change does to values, and how to undo it. */
package io.quorate.cli.diff;
