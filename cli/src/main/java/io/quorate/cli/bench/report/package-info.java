/** The report of a load test, in human-readable and machine-readable form. */
package io.quorate.cli.bench.report;
