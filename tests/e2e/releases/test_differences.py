"""The comparison of test_same_day finds each loss and each change, and passes each addition."""

import copy
import random
import unittest

from differences import Growing, differences

SCALARS = None, True, False, 0, 1, 0.5, "", "1", "text"


def random_value(lot, depth):
    size = lot.randint(1, 3)
    kind = lot.choice([dict, list, Growing, None]) if depth else None
    if kind is dict:
        return {f"key{i}": random_value(lot, depth - 1) for i in range(size)}
    if kind is list:
        return [random_value(lot, depth - 1) for _ in range(size)]
    return Growing(map(str, range(size))) if kind else lot.choice(SCALARS)


def places(value, path):
    """Yields (path, container, key) of each inner value."""
    if type(value) in (dict, list):
        for key in list(value) if isinstance(value, dict) else range(len(value)):
            yield f"{path}.{key}", value, key
            yield from places(value[key], f"{path}.{key}")


def add_everywhere(lot, root):
    for _, container, key in list(places(root, "")):
        value = container[key]
        if isinstance(value, dict):
            value["added"] = random_value(lot, 1)
        elif isinstance(value, Growing):
            value.insert(lot.randint(0, len(value)), "added")


def damage(lot, container, key):
    value = container[key]
    if isinstance(container, dict) and lot.random() < 0.3:
        del container[key]
    elif isinstance(value, Growing):
        value.remove(lot.choice([item for item in value if item != "added"]))
    elif isinstance(value, list):
        value[-1:] = lot.choice([[], value[-1:] * 2])
    else:
        container[key] = lot.choice([other for other in SCALARS if other is not value])


class Differences(unittest.TestCase):
    def test_only_the_damaged_place_differs(self):
        for seed in range(500):
            lot = random.Random(seed)
            old = {"root": random_value(lot, 4)}
            new = copy.deepcopy(old)
            path, container, key = lot.choice(list(places(new, "day")))
            add_everywhere(lot, new)
            self.assertEqual(list(differences(old, new, "day")), [], seed)
            damage(lot, container, key)
            self.assertEqual([one.path for one in differences(old, new, "day")], [path], seed)

    def test_a_growing_list_keeps_its_order(self):
        self.assertTrue(list(differences(Growing("ab"), Growing("ba"), "day")))


if __name__ == "__main__":
    unittest.main()
