/** What a cluster with TLS shows to whom, and that its certificates can change while it serves. */
@NullMarked
package io.quorate.system.acceptance.tls;

import org.jspecify.annotations.NullMarked;
