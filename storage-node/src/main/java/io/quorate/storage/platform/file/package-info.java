/** File operations that several formats need. */
package io.quorate.storage.platform.file;
