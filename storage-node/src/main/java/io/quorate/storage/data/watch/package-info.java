/** Watches: long polls that notify clients of changes to keys. */
package io.quorate.storage.data.watch;
