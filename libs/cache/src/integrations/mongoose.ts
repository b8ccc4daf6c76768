interface ObjectId {
  toHexString(): string;
}

/**
 * Whether this is the prototype of MongoDB's `ObjectId` itself, and not of a subclass. That class has a WeakMap, which
 * looks like private state but only memoizes the ID's text. Bundlers rename classes, so its name is not used.
 */
export function isObjectIdPrototype(prototype: object): boolean {
  return ['_bsontype', 'toHexString', 'getTimestamp'].every((name) => Object.hasOwn(prototype, name));
}

/** Whether a copy of an `ObjectId`'s properties contains the ID. Another version of the class may keep it private. */
export function hasSameObjectId(original: object, copy: object): boolean {
  try {
    return (copy as ObjectId).toHexString() === (original as ObjectId).toHexString();
  } catch {
    return false;
  }
}

/** Whether the instance is a hydrated document, unlike the results of `lean()` and `toObject()`. */
export function isMongooseDocument(instance: object): boolean {
  return 'markModified' in instance;
}
