/** The local development cluster: its directory, configuration and processes. */
package io.quorate.cli.dev;
