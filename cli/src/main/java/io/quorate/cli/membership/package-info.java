/** Commands that change the members of groups. */
package io.quorate.cli.membership;
