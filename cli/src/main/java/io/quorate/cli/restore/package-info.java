/** Commands that restore backups, and that undo the takeover by a restored cluster. */
package io.quorate.cli.restore;
