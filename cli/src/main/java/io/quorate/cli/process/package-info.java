/** Child processes that end with the command that started them. */
package io.quorate.cli.process;
