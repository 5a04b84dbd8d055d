/** Makes the keys with a prefix match a directory or a file of settings. */
package io.quorate.cli.push;
