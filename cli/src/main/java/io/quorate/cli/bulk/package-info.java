/** Resumable import and export of NDJSON files. */
package io.quorate.cli.bulk;
