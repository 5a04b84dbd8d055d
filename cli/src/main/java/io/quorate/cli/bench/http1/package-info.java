/** Load over HTTP/1.1, one request at a time on each connection. */
package io.quorate.cli.bench.http1;
