import { describe, expect, it } from '@jest/globals';
import { ToySearch } from './toy-search.js';

const names = [
  'Éléphant rose',
  'Fußball',
  'Łódź',
  'KIRMIZI',
  'Κόσμος',
  "Rubik's cube",
  '<b>(a+',
  'red fox',
  'Fox',
  'big yoyo',
  'yo-yo',
  'Spider-Man 3-5',
  'T Rex',
  'Jack-in the Box 2',
  'Yoga Mat',
  'Dice 3 5',
];
const search = new ToySearch(names.map((name) => ({ name })));

describe('the search for toys', () => {
  it.each<[string, string[]]>([
    [' ROSE  eleph', ['Éléphant rose']],
    ['e\u0301le\u0301', ['Éléphant rose']],
    ['FUSS', ['Fußball']],
    ['lodz', ['Łódź']],
    ['kırmızı', ['KIRMIZI']],
    ['ΚΟΣ', ['Κόσμος']],
    ['rubik’s', ["Rubik's cube"]],
    ['>(a+', ['<b>(a+']],
    ['rubiks', ["Rubik's cube"]],
    ['yoyo', ['yo-yo', 'big yoyo']],
    ['yo-yo', ['yo-yo', 'big yoyo']],
    ['spider man', ['Spider-Man 3-5']],
    ['spiderman 3-', ['Spider-Man 3-5']],
    ['35', []],
    ['3-5', ['Spider-Man 3-5']],
    ['t-rex', ['T Rex']],
    ['T–Rex', ['T Rex']],
    ['jack-in-the-box-2', ['Jack-in the Box 2']],
    ['rubiks-cube', ["Rubik's cube"]],
    ['rex-t', []],
    ['t-(', []],
    ['.*', []],
    ['fóx', ['Fox', 'red fox']],
    [' ', names],
  ])('finds for %j the toys %j', (query, expected) => {
    expect(search.find(query).map(({ name }) => name)).toEqual(expected);
  });
});
