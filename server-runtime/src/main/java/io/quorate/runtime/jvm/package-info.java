/** Settings of a server's own JVM that the launcher's options can't express. */
@NullMarked
package io.quorate.runtime.jvm;

import org.jspecify.annotations.NullMarked;
