/** Output formatting: tables, JSON and YAML. */
package io.quorate.cli.output;
