/** User-written files: decoding of the usual text encodings, and reloading at runtime. */
package io.quorate.proto.file;
