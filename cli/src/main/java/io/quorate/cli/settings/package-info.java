/** Commands that show and reload the servers' settings. */
package io.quorate.cli.settings;
