/** The commands for jobs, and the waiting that all commands share which start one. */
package io.quorate.cli.job;
