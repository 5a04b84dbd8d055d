/** The root command, {@link io.quorate.cli.main.QuorateCli}, and miscellaneous commands. */
package io.quorate.cli.main;
