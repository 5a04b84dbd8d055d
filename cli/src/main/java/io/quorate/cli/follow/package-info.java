/** {@code quorate kv pull} and {@code quorate run}: a prefix as files, or as an environment. */
package io.quorate.cli.follow;
