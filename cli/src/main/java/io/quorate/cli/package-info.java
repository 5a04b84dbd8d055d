/** Code shared by all commands: the process environment, exit codes, errors and files. */
package io.quorate.cli;
