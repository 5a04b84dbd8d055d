/** Process configuration: one file plus environment variables, typed and strictly validated. */
package io.quorate.proto.config;
