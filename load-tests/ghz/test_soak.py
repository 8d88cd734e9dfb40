import unittest

import soak

LIMIT = {"fraction": 0.05, "absolute": 2}


class TrendTest(unittest.TestCase):
    def test_steady_growth_fails(self):
        trend = soak.trend([100 + window for window in range(20)], LIMIT)
        self.assertFalse(trend.is_flat())
        self.assertEqual(str(trend), "106.0 → 119.0")

    def test_low_last_window_does_not_hide_growth(self):
        self.assertFalse(soak.trend([*range(100, 119), 100], LIMIT).is_flat())

    def test_one_outlier_passes(self):
        self.assertTrue(soak.trend([100] * 19 + [900], LIMIT).is_flat())

    def test_growth_during_warm_up_passes(self):
        self.assertTrue(soak.trend([10, 20, 30, 40, 50, 60] + [100] * 14, LIMIT).is_flat())

    def test_larger_of_both_limits_applies(self):
        self.assertTrue(soak.trend([1, 2, 3], LIMIT).is_flat())
        self.assertFalse(soak.trend([1, 3, 5], LIMIT).is_flat())
        self.assertTrue(soak.trend([101, 103, 105], LIMIT).is_flat())
