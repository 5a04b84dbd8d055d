/** Follows the states of a prefix through outages and new sign-ins. */
package io.quorate.cli.prefix;
