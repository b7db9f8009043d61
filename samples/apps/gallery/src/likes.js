/** The likes of one item. A call is a transaction, so the count always matches the visitors. */
export class Likes {
  /** @param {Quil.ActorContext} ctx */
  constructor(ctx) {
    this.storage = ctx.storage;
  }

  /**
   * @param {string} visitor
   * @returns {Promise<{ count: number, liked: boolean }>}
   */
  async read(visitor) {
    return {
      count: await this.storage.get('count') ?? 0,
      liked: await this.storage.get(`visitor/${visitor}`) ?? false,
    };
  }

  /**
   * @param {string} visitor
   * @param {boolean} liked
   */
  async set(visitor, liked) {
    const before = await this.read(visitor);
    if (before.liked === liked) return before;

    const count = before.count + (liked ? 1 : -1);
    await this.storage.put('count', count);
    if (liked) await this.storage.put(`visitor/${visitor}`, true);
    else await this.storage.delete(`visitor/${visitor}`);
    return { count, liked };
  }
}
