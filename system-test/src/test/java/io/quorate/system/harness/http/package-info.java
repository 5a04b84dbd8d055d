/** An HTTP client that never resends a request, with sessions and JSON helpers. */
@NullMarked
package io.quorate.system.harness.http;

import org.jspecify.annotations.NullMarked;
