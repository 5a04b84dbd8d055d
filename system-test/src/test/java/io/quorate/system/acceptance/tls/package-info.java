/** TLS on every port, and the rotation of certificates and keys under load. */
@NullMarked
package io.quorate.system.acceptance.tls;

import org.jspecify.annotations.NullMarked;
