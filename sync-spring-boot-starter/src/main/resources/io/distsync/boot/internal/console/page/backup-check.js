// Checks a backup while it arrives. A proxy can cut a response and still end it properly, so only the file can prove that it is whole.
//
// After its header, the file has frames up to an empty one. A frame has a length, that many bytes, and the CRC-32C of everything
// before it except the earlier checksums. The class Frames defines this format.

const HEADER_BYTES = 16;

const TABLE = Int32Array.from({ length: 256 }, (unused, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82F63B78 : 0);
  return crc;
});

export class BackupCheck {
  /** The part that the next byte belongs to: `header`, `length`, `content`, `checksum`, `end` or `damage`. */
  #part = 'header';
  #remaining = HEADER_BYTES;
  #crc = -1;
  #lastFourBytes = 0;
  #length;

  get isWhole() {
    return this.#part === 'end';
  }

  add(chunk) {
    for (const byte of chunk) {
      if (this.#part !== 'checksum') this.#crc = TABLE[(this.#crc ^ byte) & 0xFF] ^ (this.#crc >>> 8);
      this.#lastFourBytes = (this.#lastFourBytes << 8) | byte;
      if (--this.#remaining === 0) [this.#part, this.#remaining] = this.#next();
    }
  }

  #next() {
    if (this.#part === 'header') return ['length', 4];
    if (this.#part === 'content') return ['checksum', 4];
    if (this.#part === 'length') {
      this.#length = this.#lastFourBytes >>> 0;
      return this.#length === 0 ? ['checksum', 4] : ['content', this.#length];
    }
    if (this.#part === 'end' || this.#lastFourBytes !== ~this.#crc) return ['damage', Infinity];
    return this.#length === 0 ? ['end', 1] : ['length', 4];
  }
}
