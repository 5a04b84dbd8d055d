/** Real programs under {@code run}, {@code kv pull}, {@code lock} and {@code elect}. */
package io.quorate.system.acceptance.programs;
